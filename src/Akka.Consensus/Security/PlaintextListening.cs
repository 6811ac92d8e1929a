using System.Net;
using Akka.Configuration;
using Akka.Consensus.Remoting;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tls;

namespace Akka.Consensus;

/// <summary>
/// Prevents that a voter's port is opened to a network by accident. Anyone who can connect to it can vote, lead and take locks.
/// </summary>
public static class PlaintextListening
{
    private const string AllowKey = "akka.consensus.allow-plaintext";
    private const string UsualTransport = "akka.remote.dot-netty.tcp";

    /// <summary>
    /// Rejects a configuration in which a node listens beyond its own machine without mutual TLS by <c>akka.consensus.tls</c>, unless
    /// <c>akka.consensus.allow-plaintext</c> is on. Akka's own TLS is not enough: it accepts certificates of every authority that the
    /// machine trusts. A voter also needs <c>akka.consensus.group-key</c>, because clients have certificates too.
    /// </summary>
    /// <param name="system">The complete configuration of an ActorSystem that uses Akka.Remote.</param>
    /// <exception cref="ConsensusConfigurationException">The configuration is rejected. The message says what to set.</exception>
    public static void Refuse(Config system)
    {
        var transports = system.GetStringList("akka.remote.enabled-transports", [UsualTransport]);
        var hasTls = TlsSettings.Create(system) is not null;
        if (hasTls && transports.FirstOrDefault(t => !IsTls(system, t)) is { } plain)
            throw new ConsensusConfigurationException($"akka.consensus.tls is set, and {plain} does not use it: {plain}.transport-class "
                + $"must be \"{TcpTransport.ClassName}\"");
        if (system.GetBoolean(AllowKey, false))
            return;
        foreach (var transport in transports)
        {
            var host = system.GetString($"{transport}.hostname", "");
            if (IsLoopback(host))
                continue;
            if (!hasTls)
            {
                throw new ConsensusConfigurationException(
                    $"{transport}.hostname is '{host}', and without mutual TLS whoever reaches that port can vote and take locks. Set "
                        + "akka.consensus.tls, "
                    + $"with a certificate for each node, or listen on 127.0.0.1; on a network that is private, {AllowKey} = on allows it "
                        + "as it is");
            }

            if (IsVoter(system) && GroupKey.TextOf(system).Length == 0)
            {
                throw new ConsensusConfigurationException(
                    $"{transport}.hostname is '{host}', and without a group key any process that may connect there "
                        + "can vote, including clients. "
                    + $"Set akka.consensus.group-key, or {GroupKey.Variable} in the environment, to the same value on every member: "
                        + $"generate it with \"openssl rand -base64 32\"");
            }
        }
    }

    private static bool IsVoter(Config system) => system.GetString("akka.consensus.node-id", "").Length > 0;

    private static bool IsLoopback(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));

    private static bool IsTls(Config system, string transport) =>
        Type.GetType(system.GetString($"{transport}.transport-class", ""), throwOnError: false) == typeof(TcpTransport);
}
