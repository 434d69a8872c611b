package io.balsa.server.command.connection;

import io.balsa.raft.port.Credentials;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.EnvironmentVariables;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.SecretPathConverter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Option;

/**
 * The options that say which user sends the requests. No option is itself a password or a token, since the other users of a machine can
 * see the arguments of its processes.
 */
public final class UserArguments {
    static final String USER = "BALSA_USER";
    static final String PASSWORD = "BALSA_PASSWORD";
    static final String TOKEN = "BALSA_TOKEN";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "User to authenticate as. Prompts for the password unless --password-file or $BALSA_PASSWORD "
                    + "provides it. Default: $BALSA_USER.")
    private String user = "";

    @Option(
            names = "--password-file",
            converter = SecretPathConverter.class,
            paramLabel = "FILE",
            description = "File that contains the user's password. Default: the password in $BALSA_PASSWORD.")
    private Path passwordFile;

    @Option(
            names = "--token-file",
            converter = SecretPathConverter.class,
            paramLabel = "FILE",
            description = "File that contains an access token, instead of a user and password. Default: the token in "
                    + "$BALSA_TOKEN.")
    private Path tokenFile;

    private boolean isRead;
    private Optional<Credentials> credentials = Optional.empty();

    /** Empty for a client without a name. Asks for the password at most once. */
    synchronized Optional<Credentials> credentials() {
        if (!isRead) {
            credentials = credentials(
                    Optional.of(user).filter(name -> !name.isEmpty()),
                    Optional.ofNullable(passwordFile),
                    Optional.ofNullable(tokenFile),
                    name -> Optional.ofNullable(EnvironmentVariables.get(name)).orElse(""),
                    PasswordPrompt::ask);
            isRead = true;
        }
        return credentials;
    }

    /**
     * Finds the credentials. Options take the place of variables.
     *
     * @param variables gives the value of an environment variable; empty if it is not set
     * @param terminal asks for the password of a user
     */
    static Optional<Credentials> credentials(
            Optional<String> user,
            Optional<Path> passwordFile,
            Optional<Path> tokenFile,
            UnaryOperator<String> variables,
            UnaryOperator<String> terminal) {
        try {
            if (tokenFile.isPresent()) {
                if (user.isPresent() || passwordFile.isPresent()) {
                    throw usage("--token-file has the token of one user; leave out --user and --password-file");
                }
                return Optional.of(Credentials.token(SecretFile.read("--token-file", tokenFile.get())));
            }
            String usualUser = variables.apply(USER);
            String token = variables.apply(TOKEN);
            if (user.isEmpty() && passwordFile.isEmpty() && !token.isEmpty()) {
                if (!usualUser.isEmpty()) {
                    throw usage(
                            TOKEN + " and " + USER + " are both set; a token belongs to one user: unset one of them");
                }
                return Optional.of(Credentials.token(token));
            }
            String name = user.orElse(usualUser);
            if (name.isEmpty()) {
                if (passwordFile.isPresent() || !variables.apply(PASSWORD).isEmpty()) {
                    throw usage((passwordFile.isPresent() ? "--password-file" : PASSWORD)
                            + " needs the name of the user: set --user or " + USER);
                }
                return Optional.empty();
            }
            return Optional.of(Credentials.password(
                    name,
                    passwordFile
                            .map(file -> SecretFile.read("--password-file", file))
                            .orElseGet(() -> password(name, usualUser, variables, terminal))));
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    private static String password(
            String name, String usualUser, UnaryOperator<String> variables, UnaryOperator<String> terminal) {
        // The password in the environment is that of the user in the environment, and must not be sent for another one.
        boolean isOfThisUser = usualUser.isEmpty() || usualUser.equals(name);
        String password = isOfThisUser ? variables.apply(PASSWORD) : "";
        return password.isEmpty() ? terminal.apply(name) : password;
    }

    private static CommandFailure usage(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }
}
