package dev.palisade.guards.boot;

import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches if {@code palisade.endpoints} is set, and not to {@code false}. Spring's condition on a
 * property does not see a list, whose elements are properties of other names.
 */
final class OnEndpoints extends SpringBootCondition {
  @Override
  public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata bean) {
    List<String> endpoints =
        Binder.get(context.getEnvironment())
            .bind("palisade.endpoints", Bindable.listOf(String.class))
            .orElse(null);
    return endpoints == null || String.join(",", endpoints).equalsIgnoreCase("false")
        ? ConditionOutcome.noMatch("palisade.endpoints is not set")
        : ConditionOutcome.match("palisade.endpoints is set");
  }
}
