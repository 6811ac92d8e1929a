using System.Net;
using Akka.Configuration;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tls;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Consensus;

/// <summary>
/// Prevents that a voter's port is opened to a network by accident. Anyone who can connect to it can vote, lead and take locks.
/// </summary>
internal static class PlaintextListening
{
    private const string AllowKey = "akka.consensus.allow-plaintext";
    private const string Generate = "Generate it with \"openssl rand -base64 32\".";

    /// <summary>
    /// Rejects a configuration in which a node listens beyond its own host without mutual TLS, unless
    /// <c>akka.consensus.allow-plaintext</c> is on. Both <c>akka.consensus.tls</c> and Akka's own TLS count, the latter only if it requires
    /// and validates the peer's certificate. A voter also needs the group key and the operator secret, because clients have
    /// certificates too. A node with <see cref="DatabaseTrust"/> needs none of them.
    /// </summary>
    /// <param name="system">The complete configuration of an ActorSystem that uses Akka.Remote.</param>
    /// <exception cref="ConsensusConfigurationException">The configuration is rejected. The message says what to set.</exception>
    public static void Refuse(Config system) => Check(system, setup: null);

    /// <summary>The same as <see cref="Refuse"/>, with Akka's TLS settings that were given in code.</summary>
    internal static void Check(Config system, DotNettySslSetup? setup)
    {
        TransportCheck.Require(system);
        var hasTls = TlsSettings.Create(system) is not null;
        if (system.GetSwitch(AllowKey) || DatabaseTrust.Applies(system))
            return;
        foreach (var transport in TransportCheck.Enabled(system))
        {
            var host = system.GetString($"{transport}.hostname", "");
            if (IsLoopback(host))
                continue;
            if (!hasTls && !TransportCheck.HasAkkasMutualTls(system, transport, setup))
            {
                throw Refusal("without mutual TLS anyone who can reach that port can vote and acquire locks. Set Tls (akka.consensus.tls, "
                    + "or Akka's enable-ssl with require-mutual-authentication, and without suppress-validation), with a certificate for "
                    + "each node, or listen on 127.0.0.1. Options in appsettings.json count only if you pass their section to "
                    + "WithConsensus.");
            }

            if (Protections.IsVoter(system) && Protections.IsMissing(system, Secrets.GroupKeyKey))
            {
                throw Refusal("without a group key any process that can connect there can vote, including clients. Set GroupKey "
                    + $"(akka.consensus.group-key, or {GroupKey.Variable} in the environment) to the same value on every member. "
                    + Generate);
            }

            if (Protections.IsVoter(system) && Protections.IsMissing(system, Secrets.OperatorKey))
            {
                throw Refusal("without an operator secret every client can force-release locks and take backups. Set OperatorSecret "
                    + $"(akka.consensus.operator-secret, or {LockClientSettings.OperatorSecretVariable} in the environment) to the same "
                    + $"value on every voter. {Generate}");
            }

            ConsensusConfigurationException Refusal(string reason) => new($"{transport}.hostname is '{host}', and {reason} "
                + $"On a private network, you can set AllowPlaintext ({AllowKey} = on) instead.");
        }
    }

    public static bool IsLoopback(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));
}
