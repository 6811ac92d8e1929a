using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Remoting;
using Akka.Consensus.Tls;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Consensus;

/// <summary>Compares the security settings with the transport. A security setting takes effect, or it stops the start.</summary>
internal static class TransportCheck
{
    /// <summary>The section of Akka.Remote's default transport.</summary>
    public const string Usual = "akka.remote.dot-netty.tcp";

    private const string ArteryKey = "akka.remote.artery.enabled";
    private const string AkkasClass = "Akka.Remote.Transport.DotNetty.TcpTransport";

    /// <summary>Checks a running ActorSystem. One without remoting has no transport, and passes.</summary>
    /// <inheritdoc cref="Require(Config)" path="/exception"/>
    public static void Require(ExtendedActorSystem system)
    {
        var (address, config) = (system.Provider.DefaultAddress, system.Settings.Config);
        if (!address.HasGlobalScope)
            return;
        Require(config);

        // A fallback that was added after the start may name a transport that does not run.
        var (hasCertificate, hasKeys) = (TlsSettings.Create(config) is not null, DatabaseTrust.Applies(config));
        if ((hasCertificate || hasKeys) && !address.Protocol.EndsWith("ssl.tcp", StringComparison.Ordinal))
            throw hasCertificate ? Ignored(config, Enabled(config)[0]) : Seats.SeatSetup.NotChosen();
        if (hasCertificate && SeedsOf(config) is [var first, ..] seeds && Array.TrueForAll(seeds, IsPlain))
        {
            throw new ConsensusConfigurationException(
                $"akka.cluster.seed-nodes has '{first}', but akka.consensus.tls is set. Begin each address with '{address.Protocol}://'.");
        }
    }

    public static string[] SeedsOf(Config system) =>
        [.. system.GetStringList("akka.cluster.seed-nodes", []), .. system.GetStringList("akka.consensus.seed-nodes", [])];

    /// <summary>Whether an address is that of a node without TLS.</summary>
    public static bool IsPlain(string address) => address.StartsWith("akka.tcp:", StringComparison.Ordinal);

    /// <summary>Checks the configuration of an ActorSystem that uses Akka.Remote.</summary>
    /// <exception cref="ConsensusConfigurationException">Artery is on, or a transport ignores <c>akka.consensus.tls</c>.</exception>
    public static void Require(Config system)
    {
        if (system.GetBoolean(ArteryKey, false))
            throw new ConsensusConfigurationException(
                $"{ArteryKey} is on, but Akka.Consensus cannot secure Artery's port. Turn it off, and use {Usual}.");
        if (TlsSettings.Create(system) is not null && Enabled(system).FirstOrDefault(t => !IsOurs(system, t)) is { } plain)
            throw Ignored(system, plain);
    }

    /// <summary>The sections of the enabled transports.</summary>
    public static IList<string> Enabled(Config system) => system.GetStringList("akka.remote.enabled-transports", [Usual]);

    /// <summary>Whether a transport's section enables Akka's own TLS.</summary>
    public static bool HasAkkasTls(Config system, string transport) => system.GetBoolean($"{transport}.enable-ssl", false);

    public static bool HasCertificate(Config system) => system.GetString($"{TlsSettings.Section}.certificate", "") is [_, ..];

    /// <summary>Whether the only TLS is that of <c>akka.consensus.tls</c>, or the database's. Akka's transport has neither.</summary>
    public static bool NeedsOurs(Config system) => (HasCertificate(system) && !HasAkkasTls(system, Usual)) || DatabaseTrust.Applies(system);

    /// <summary>Whether the only transport is Akka's default one, or ours in its place.</summary>
    public static bool IsUsual(Config system) => Enabled(system) is [Usual] && (IsOurs(system, Usual) || IsAkkas(system, Usual));

    /// <summary>Whether a transport is Akka's own, and admits only peers with a certificate that it has validated.</summary>
    /// <param name="system">The ActorSystem's configuration.</param>
    /// <param name="transport">The transport's section.</param>
    /// <param name="setup">Akka's TLS settings that were given in code; null if there are none.</param>
    public static bool HasAkkasMutualTls(Config system, string transport, DotNettySslSetup? setup)
    {
        if (!HasAkkasTls(system, transport) || !IsAkkas(system, transport))
            return false;
        var ssl = $"{transport}.ssl";
        var isMutual = system.GetBoolean($"{ssl}.require-mutual-authentication", true)
            && !system.GetBoolean($"{ssl}.suppress-validation", false);
        if (setup is null)
            return isMutual;

        // If both name a certificate, both must be strict, so that it does not matter which of them Akka prefers.
        var namesCertificate = system.GetString($"{ssl}.certificate.path", "").Length > 0
            || system.GetBoolean($"{ssl}.certificate.use-thumbprint-over-file", false);
        return setup.RequireMutualAuthentication && (!setup.SuppressValidation || setup.CustomValidator is not null)
            && (isMutual || !namesCertificate);
    }

    private static bool IsAkkas(Config system, string transport) =>
        system.GetString($"{transport}.transport-class", AkkasClass).Split(',')[0] == AkkasClass;

    private static bool IsOurs(Config system, string transport) =>
        Type.GetType(system.GetString($"{transport}.transport-class", ""), throwOnError: false) == typeof(TcpTransport);

    private static ConsensusConfigurationException Ignored(Config system, string transport) => new(
        $"akka.consensus.tls is set, but {transport} does not use it. Create the ActorSystem with Consensus.ThreadsConfig() as a fallback, "
        + $"or set {transport}.transport-class = \"{TcpTransport.ClassName}\". With Akka.Hosting, call WithConsensusThreads()."
        + (HasAkkasTls(system, transport) ? $" Also turn {transport}.enable-ssl off, or keep it and remove akka.consensus.tls." : ""));
}
