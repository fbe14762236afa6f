package io.primacy.election.node.config;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** All values in a configuration, also those that it never prints. */
final class ConfigTexts {

  private final List<Object> found = new ArrayList<>();

  private ConfigTexts() {}

  /** The values, always in the same order: paths, and texts of everything else. */
  static List<Object> of(Object config) throws ReflectiveOperationException {
    ConfigTexts texts = new ConfigTexts();
    texts.add(config);
    return texts.found;
  }

  private void add(Object value) throws ReflectiveOperationException {
    if (value instanceof ElectionsConfig elections) {
      add(List.of(elections.node(), elections.namespace(), elections.identity()));
      add(elections.provider().settings(), elections.settings());
    } else if (value instanceof CheckConfig check) {
      add(check.elections());
      add(check.type().settings(), check.settings());
    } else if (value instanceof Optional<?> optional) {
      add(optional.stream().toList());
    } else if (value instanceof Map<?, ?> map) {
      add(map.values());
    } else if (value instanceof Collection<?> all) {
      for (Object each : all) {
        add(each);
      }
    } else if (value instanceof Record && !value.getClass().getName().contains(".spi.")) {
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        component.getAccessor().setAccessible(true);
        add(component.getAccessor().invoke(value));
      }
    } else if (value.getClass().getName().equals("org.apache.zookeeper.data.Id")) {
      Method id = value.getClass().getMethod("getId"); // Its text form replaces some characters.
      add(id.invoke(value));
    } else if (value instanceof InetSocketAddress address) {
      found.add(address.getHostString() + ":" + address.getPort());
    } else if (!(value instanceof ConfigSnapshot)) {
      found.add(value instanceof Path ? value : value.toString());
    }
  }

  private void add(List<Setting<?>> declared, Settings settings)
      throws ReflectiveOperationException {
    for (Setting<?> setting : declared) {
      if (setting.isPassThrough()) {
        @SuppressWarnings("unchecked") // All settings of this kind are texts.
        Setting<String> texts = (Setting<String>) setting;
        add(settings.below(texts));
      } else {
        add(settings.find(setting));
      }
    }
  }
}
