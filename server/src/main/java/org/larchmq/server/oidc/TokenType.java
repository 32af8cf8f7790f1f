package org.larchmq.server.oidc;

import static org.larchmq.server.oidc.Failures.quote;
import static org.larchmq.server.oidc.Failures.refused;

import com.nimbusds.jwt.JWTClaimsSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.LoginFailure;

/** Tells access tokens from the other tokens that a provider signs with the same key. Few providers mark them as RFC 9068 asks. */
@NullMarked
final class TokenType {
    private static final List<String> TYPE_CLAIMS = List.of("typ", "token_use");
    private static final Set<String> ACCESS_TYPES = Set.of("at+jwt", "application/at+jwt", "bearer", "access");
    private static final List<String> ID_CLAIMS = List.of("nonce", "at_hash", "c_hash", "s_hash");
    private static final List<String> ACCESS_CLAIMS = List.of("scope", "scp", "client_id", "appidacr", "azpacr");

    private static final Set<String> COMMON_CLAIMS = Set.of(
            "iss",
            "sub",
            "aud",
            "exp",
            "iat",
            "nbf",
            "jti",
            "auth_time",
            "acr",
            "amr",
            "azp",
            "sid",
            "name",
            "email",
            "preferred_username",
            "groups",
            "roles");

    private TokenType() {}

    /** Whether ID tokens are known to have a claim, so that it cannot mark an access token. */
    static boolean isIdTokenClaim(String name) {
        return ID_CLAIMS.contains(name) || COMMON_CLAIMS.contains(name);
    }

    /** @throws LoginFailure REFUSED */
    static void requireAccessToken(SignedToken token, OidcSettings settings) {
        JWTClaimsSet claims = token.claims();
        if (claims.getClaim("cnf") != null)
            throw refused(
                    "token type",
                    "the token is bound to a key (claim 'cnf')",
                    "request a bearer token, without DPoP or certificate binding");
        List<String> types = Stream.concat(
                        Stream.ofNullable(token.header().getType()),
                        TYPE_CLAIMS.stream().map(claims::getClaim))
                .filter(Objects::nonNull)
                .map(Object::toString)
                .filter(type -> !type.equalsIgnoreCase("JWT"))
                .toList();
        for (String type : types) {
            if (!ACCESS_TYPES.contains(type.toLowerCase(Locale.ROOT))) throw notForAccess("its type is " + quote(type));
        }
        if (types.isEmpty()) refuseIdToken(claims, settings.clientId());
        if (!settings.accessTokenClaim().isEmpty()) requireMark(claims, settings.accessTokenClaim());
        else if (types.isEmpty()) requireAccessClaims(claims);
    }

    private static void refuseIdToken(JWTClaimsSet claims, String clientId) {
        for (String name : ID_CLAIMS) {
            if (claims.getClaim(name) != null) throw notForAccess("it has the claim '" + name + "' of an ID token");
        }
        // An ID token is addressed to the client that requested it.
        if (claims.getAudience().contains(clientId)) throw notForAccess("its audience includes security.oidc.clientId");
    }

    private static void requireMark(JWTClaimsSet claims, String name) {
        Object mark = ClaimPaths.find(claims.getClaims(), name);
        if (mark == null)
            throw notForAccess(
                    "it lacks the claim " + quote(name) + " (security.oidc.accessTokenClaim)",
                    "send the provider's access_token; if this is one, correct or unset that setting");
        // AD FS can copy appid into an ID token, whose audience is that same client.
        if (mark instanceof String client && claims.getAudience().contains(client))
            throw notForAccess("its audience is the client in its claim " + quote(name));
    }

    private static void requireAccessClaims(JWTClaimsSet claims) {
        boolean isForAnotherParty = claims.getClaim("azp") instanceof String client
                && !claims.getAudience().contains(client);
        if (!isForAnotherParty && ACCESS_CLAIMS.stream().allMatch(name -> claims.getClaim(name) == null))
            throw notForAccess(
                    "it has neither the type 'at+jwt' nor one of the claims " + ACCESS_CLAIMS,
                    "send the provider's access_token; if this is one, set security.oidc.accessTokenClaim to a claim that marks it, such as kubernetes.io for Kubernetes or appid for AD FS");
    }

    private static LoginFailure notForAccess(String reason) {
        return notForAccess(reason, "send the provider's access_token, not its id_token or refresh_token");
    }

    private static LoginFailure notForAccess(String reason, String remedy) {
        return refused("token type", "the token is not an access token: " + reason, remedy);
    }
}
