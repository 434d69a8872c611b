package io.balsa.server.config;

/** The type of a value in the configuration file, with its description in the reference. */
enum ConfigType {
    NAME("name: 1 to 64 letters, digits, `.`, `_` or `-`"),
    PATH("path"),
    HOST("host name or IP address, without a port"),
    PEER_PORT("port, 1 to 65535"),
    CLIENT_PORT("port, 1 to 65535, or 0 for any free port"),
    DURATION("duration like `100ms`, `2s` or `1m30s`, up to `10m`"),
    ROLE("`coordinator` or `worker`"),
    FLAG("`true` or `false`"),
    INSECURE("`true`, `false`, `accept_tls` or `dial_tls`"),
    LOG_STORAGE("`segment`, `segment-cached`, `segment-padded` or `chronicle`"),
    ATTEMPTS("integer, at least 1"),
    DELAY("duration, or `0s`"),
    FACTOR("number, at least 1"),
    BALANCING("`round_robin`, `least_connection`, `random` or `consistent_hash`"),
    PRIORITY("integer, 1 to 100"),
    CHECKS("integer, 1 to 1000"),
    CONNECTIONS("integer, 1 to 1000000"),
    PERCENT("integer, 0 to 50"),
    COUNT("integer, up to 1000000000"),
    SIZE("size like `64MiB`, with `B`, `KiB`, `MiB` or `GiB`, up to `1024GiB`"),
    AUDIT_EVENTS("`changes` or `all`"),
    URL_PATH("path of a URL, like `/health`"),
    ADDRESSES("list of `host:port`; port 0 for any free port"),
    HOSTS("list of host names, without ports"),
    LOG_OUTPUT("`stderr`, `stdout` or the path of a file"),
    LOG_TOPICS(
            "list of `raft`, `network`, `storage`, `locks`, `discovery`, `cap`, `http` and `events`, each also with a level, like"
                    + " `network=debug`"),
    SHARE("number, 0 to 1"),
    URL("URL, like `http://collector:4318`"),
    LOG_LEVEL("`error`, `warn`, `info` or `debug`"),
    LOG_FORMAT("`text` or `json`"),
    SECRET("secret: a literal, or `file:/path`"),
    SECRETS("list of secrets"),
    TEXTS("map of strings");

    private final String description;

    ConfigType(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }

    /** Whether the value is a list of plain values. */
    boolean isList() {
        return this == ADDRESSES || this == HOSTS || this == LOG_TOPICS || this == SECRETS;
    }
}
