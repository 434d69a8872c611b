package io.balsa.backends.internal.redis;

import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.codec.Base16;
import java.nio.charset.StandardCharsets;

/**
 * A script, which the server runs atomically.
 *
 * @param digest by which a server finds a script that it has stored
 */
public record RedisScript(ScriptOutputType output, String source, String digest) {
    public RedisScript(ScriptOutputType output, String source) {
        this(output, source, Base16.digest(source.getBytes(StandardCharsets.UTF_8)));
    }

    /** The request that runs it. The server gets the text only if it does not have it. */
    public <T> RedisRequests.Sender<T> with(String[] keys, String... arguments) {
        return (commands, isWhole) -> isWhole
                ? commands.eval(source, output, keys, arguments)
                : commands.evalsha(digest, output, keys, arguments);
    }
}
