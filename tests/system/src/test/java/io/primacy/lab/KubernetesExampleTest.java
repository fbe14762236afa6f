package io.primacy.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.KubernetesResource;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentSpec;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks the example manifests. Kubernetes must know every field, because it either ignores an
 * unknown field or refuses the file.
 */
class KubernetesExampleTest {

  private static final Map<String, Class<? extends KubernetesResource>> KINDS =
      Map.of(
          "apps/v1 Deployment", Deployment.class,
          "policy/v1 PodDisruptionBudget", PodDisruptionBudget.class,
          "v1 ConfigMap", ConfigMap.class,
          "v1 ServiceAccount", ServiceAccount.class,
          "rbac.authorization.k8s.io/v1 Role", Role.class,
          "rbac.authorization.k8s.io/v1 RoleBinding", RoleBinding.class);

  /** The classes of the API collect unknown fields. Here, they are errors. */
  private static final ObjectMapper STRICT =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .annotationIntrospector(
              new JacksonAnnotationIntrospector() {
                private static final long serialVersionUID = 1L;

                @Override
                public Boolean hasAnySetter(MapperConfig<?> config, Annotated member) {
                  return false;
                }
              })
          .build();

  private static List<KubernetesResource> read(String text) {
    List<KubernetesResource> resources = new ArrayList<>();
    for (Object each : new Yaml().loadAll(text)) {
      Map<?, ?> resource = (Map<?, ?>) each;
      String kind = resource.get("apiVersion") + " " + resource.get("kind");
      assertThat(KINDS).containsKey(kind);
      resources.add(STRICT.convertValue(resource, KINDS.get(kind)));
    }
    return resources;
  }

  private static <T> T resource(String example, Class<T> kind) throws IOException {
    return read(Files.readString(Path.of("../../examples/kubernetes", example + ".yaml"))).stream()
        .filter(kind::isInstance)
        .map(kind::cast)
        .findFirst()
        .orElseThrow();
  }

  private static DeploymentSpec deployment(String example) throws IOException {
    return resource(example, Deployment.class).getSpec();
  }

  @ParameterizedTest
  @ValueSource(strings = {"payments", "payments-without-database", "sidecar"})
  void aDrainLeavesOnePod(String example) throws IOException {
    var budget = resource(example, PodDisruptionBudget.class).getSpec();
    DeploymentSpec deployment = deployment(example);

    assertThat(budget.getSelector()).isEqualTo(deployment.getSelector());
    assertThat(budget.getMaxUnavailable().getIntVal()).isBetween(1, deployment.getReplicas() - 1);
  }

  @ParameterizedTest
  @CsvSource({
    "payments, MANAGEMENT_ENDPOINT_HEALTH_GROUP_READINESS_INCLUDE, 'readinessState,primacy'",
    "payments-without-database, MANAGEMENT_ENDPOINT_HEALTH_GROUP_READINESS_INCLUDE, 'readinessState,primacy'",
    "payments-without-database, PRIMACY_ELECTION_PROVIDER, kubernetes"
  })
  void applicationsHaveTheVariablesThatProtectARollout(String example, String name, String value)
      throws IOException {
    assertThat(deployment(example).getTemplate().getSpec().getContainers().get(0).getEnv())
        .contains(new EnvVar(name, value, null));
  }

  @ParameterizedTest
  @ValueSource(strings = {"payments", "payments-without-database", "sidecar"})
  void aRolloutWaitsLongerThanThreeFailedProbes(String example) throws IOException {
    DeploymentSpec deployment = deployment(example);
    PodSpec pod = deployment.getTemplate().getSpec();
    Probe probe =
        pod.getInitContainers().stream()
            .findFirst()
            .orElse(pod.getContainers().get(0))
            .getReadinessProbe();

    assertThat(deployment.getMinReadySeconds()).isGreaterThan(3 * probe.getPeriodSeconds());
  }

  @Test
  void kubernetesKnowsTheFieldsOfAnApplicationWithoutADatabase() throws Exception {
    Path examples = Path.of("../../examples/kubernetes");
    List<KubernetesResource> resources =
        read(Files.readString(examples.resolve("payments-without-database.yaml")));
    resources.addAll(read(Files.readString(examples.resolve("rights.yaml"))));

    assertEquals(6, resources.size());
    Deployment deployment = (Deployment) resources.get(0);
    ServiceAccount account = (ServiceAccount) resources.get(2);
    assertEquals(
        account.getMetadata().getName(),
        deployment.getSpec().getTemplate().getSpec().getServiceAccountName());
    assertEquals(
        List.of("get", "list", "watch", "create", "patch"),
        ((Role) resources.get(3)).getRules().get(0).getVerbs());
  }

  @Test
  void kubernetesKnowsEachField() throws Exception {
    String text = Files.readString(Path.of("../../examples/kubernetes/payments.yaml"));
    List<KubernetesResource> resources = read(text);
    assertEquals(2, resources.size());
    Deployment deployment = (Deployment) resources.get(0);
    assertEquals(2, deployment.getSpec().getReplicas());

    for (String field :
        List.of("periodSeconds", "maxSkew", "secretKeyRef", "maxUnavailable: 1\n")) {
      assertThat(text).contains(field);
      assertThrows(
          UnrecognizedPropertyException.class, () -> read(text.replace(field, "x" + field)), field);
    }
  }
}
