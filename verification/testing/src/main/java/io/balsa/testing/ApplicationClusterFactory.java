package io.balsa.testing;

import java.util.List;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Gives a cluster to the application of each Spring test that has {@link BalsaCluster} on its class. Spring finds this class by {@code
 * spring.factories}.
 */
final class ApplicationClusterFactory implements ContextCustomizerFactory {
    @Override
    public ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> configuration) {
        BalsaCluster annotation = TestContextAnnotationUtils.findMergedAnnotation(testClass, BalsaCluster.class);
        return annotation == null ? null : new ApplicationCluster(ClusterRequest.of(annotation));
    }
}
