package io.balsa.spring.internal.config;

import io.balsa.raft.internal.base.logging.Log;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/** Leads the imports of one application through its life. Spring Boot makes one listener for each application. */
final class ConfigImportListener implements ApplicationListener<ApplicationEvent>, Ordered {
    private static final Log LOG = Log.of(ConfigImportListener.class);

    /** After the files of the configuration are read, and before the final setup of the log, whose levels may be imported. */
    private static final int AFTER_FILES = Ordered.HIGHEST_PRECEDENCE + 15;

    private volatile ImportedConfiguration imported;

    @Override
    public int getOrder() {
        return AFTER_FILES;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
            imported = ImportedConfiguration.read(prepared).orElse(null);
            if (imported != null) {
                prepared.getBootstrapContext().addCloseListener(closed -> handOver(closed.getApplicationContext()));
            }
        } else if (imported == null) {
            return;
        } else if (event instanceof ApplicationStartedEvent started) {
            imported.started(started.getApplicationContext());
        } else if (event instanceof ApplicationFailedEvent) {
            imported.close();
            imported.closeNode();
        } else if (event instanceof ContextClosedEvent closed
                && imported.isOf(closed.getApplicationContext().getEnvironment())) {
            imported.close();
        }
    }

    /** Spring Boot closes its bootstrap context when the application's context exists, but has no beans yet. */
    private void handOver(ConfigurableApplicationContext context) {
        imported.initialized(context);
        imported.late().forEach(late -> LOG.warn("{} has not come yet; the application starts without it", late));
        imported.node().ifPresent(node -> {
            // In the place of that of BalsaAutoConfiguration. It is closed after all beans that use it.
            DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
            beans.registerSingleton("balsaNode", node.node());
            // Code from AOT processing defines this bean unconditionally, and would start a second node.
            beans.registerSingleton("balsaEmbeddedNode", node);
            beans.registerDisposableBean("balsaNode", imported::closeNode);
        });
    }
}
