package io.balsa.simulation.state;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Gives a test the seeds that its {@link Simulated} asks for. */
final class SeedsParameter implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Seeds.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Simulated simulated = AnnotationSupport.findAnnotation(context.getRequiredTestMethod(), Simulated.class)
                .orElseThrow();
        return simulated.seed() == 0 ? Seeds.upTo(simulated.seeds()) : Seeds.only(simulated.seed());
    }
}
