package io.primacy.election.service;

import io.primacy.election.EndReason;
import io.primacy.election.Timing;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import java.io.Serial;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

  /**
   * A component did not start, so this node cannot lead now. The message names it and the reason.
   */
  final class StartFailedException extends Exception {

    @Serial private static final long serialVersionUID = 1;

    StartFailedException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }
