package io.primacy.spring.internal.actuator;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.config.MeterFilter;
import io.primacy.election.Elections;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import org.jspecify.annotations.Nullable;

/**
 * Adds the labels that Primacy's alerts need to meters that the application registers itself, such
 * as a shard group's. It is a bean, because a registry applies filter beans before it registers any
 * meter.
 */
public final class PrimacyMeterLabels implements MeterFilter, NodeExtension {

  private volatile @Nullable Elections elections;

  @Override
  public void open(NodeStatus node) {
    elections = node.elections();
  }

  @Override
  public Meter.Id map(Meter.Id id) {
    Elections current = elections;
    return current == null || !id.getName().startsWith("primacy.") || id.getTag("node") != null
        ? id
        : id.withTags(Tags.of("namespace", current.config().namespace(), "node", current.node()));
  }
}
