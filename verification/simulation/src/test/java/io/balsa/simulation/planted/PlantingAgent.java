package io.balsa.simulation.planted;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * Allows this JVM to replace the code of its own classes. The JVM must run with {@code
 * -Djdk.attach.allowAttachSelf=true}.
 */
public final class PlantingAgent {
    private static volatile Instrumentation instrumentation;

    private PlantingAgent() {}

    /** Called by the JVM. */
    public static void agentmain(String arguments, Instrumentation given) {
        instrumentation = given;
    }

    /** Loads the agent, unless it is already loaded. */
    static synchronized Instrumentation load() throws IOException {
        if (instrumentation == null) {
            Path jar = Files.createTempFile("planting", ".jar");
            try {
                writeAgent(jar);
                VirtualMachine self = VirtualMachine.attach(
                        Long.toString(ProcessHandle.current().pid()));
                try {
                    self.loadAgent(jar.toString());
                } finally {
                    self.detach();
                }
            } catch (AttachNotSupportedException | AgentLoadException | AgentInitializationException e) {
                throw new IOException("the agent can't be loaded", e);
            } finally {
                Files.delete(jar);
            }
        }
        return instrumentation;
    }

    /** The agent's class is on the class path, so the jar only has to name it. */
    private static void writeAgent(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.putValue("Agent-Class", PlantingAgent.class.getName());
        attributes.putValue("Can-Redefine-Classes", "true");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }
}
