package io.primacy.spring;

import static java.util.Objects.requireNonNull;
import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.spi.TimeSource;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/** Runs the calls that {@link LeaderOnlyInterceptor} intercepts, in the right election. */
interface LeaderCalls {

/** The methods of an election, or of the first election if the name is empty. */
LeaderMethods methods(String election);

/** Runs an annotated method, inside the fence if it asks for one. */
@Nullable Object run(Method method, LeaderOnly annotation, @Nullable JobCall job, Callable<@Nullable Object> body) throws Exception;
}
