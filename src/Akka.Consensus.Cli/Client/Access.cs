using System.CommandLine;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Tls;

namespace Akka.Consensus.Cli;

/// <summary>How a process outside the cluster connects to it.</summary>
/// <param name="Contacts">The contact points.</param>
/// <param name="Tls">The section <c>akka.consensus.tls</c>; empty for a cluster without TLS.</param>
internal sealed record Access(IReadOnlyList<Address> Contacts, Config Tls)
{
    /// <summary>Access to a cluster on this machine, without TLS.</summary>
    public static Access To(LocalCluster cluster) => new(cluster.Contacts, Config.Empty);
}

/// <summary>The command-line options for access to the cluster.</summary>
internal sealed class AccessOptions
{
    /// <summary>The environment variable that replaces <c>--contact</c>.</summary>
    public const string Variable = "AKKA_CONSENSUS_CONTACT";

    private const string PlainScheme = "akka.tcp";
    private const string TlsScheme = "akka.ssl.tcp";

    private readonly TlsOptions _tls = new();

    private readonly Option<string[]> _contact = new("--contact")
    {
        Description = "A node to reach the cluster through, such as akka.tcp://consensus@127.0.0.1:4053; repeatable. A node that is "
            + $"down is skipped if another answers [default: ${Variable}, comma-separated, else the three local nodes of `up`]",
        HelpName = "ADDRESS",
    };

    /// <summary>Adds the options to a command.</summary>
    public static AccessOptions Of(Command command)
    {
        var options = new AccessOptions();
        command.Options.Add(options._contact);
        options._tls.AddTo(command);
        return options;
    }

    /// <exception cref="CliException">A contact is not an address, or has the wrong protocol.</exception>
    /// <exception cref="ConsensusConfigurationException">A certificate cannot be used.</exception>
    public Access From(ParseResult parsed)
    {
        var (tls, nameOf) = TlsOptions.Choose(_tls.Given(parsed), configured: Config.Empty, Environment.GetEnvironmentVariable);
        TlsSettings.RequireUsable(tls, nameOf);
        return new Access(Contacts(parsed.GetValue(_contact), tls.IsEmpty ? PlainScheme : TlsScheme), tls);
    }

    private static IReadOnlyList<Address> Contacts(string[]? given, string scheme)
    {
        var texts = given is { Length: > 0 }
            ? given
            : Environment.GetEnvironmentVariable(Variable)?.Split(',',
                StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return texts is { Length: > 0 }
            ? [.. texts.Select(text => Parse(text, scheme))]
            : [.. LocalCluster.Default.Contacts.Select(c => c.WithProtocol(scheme))];
    }

    private static Address Parse(string text, string scheme)
    {
        if (!ActorPath.TryParseAddress(text, out var address) || address is not { Host.Length: > 0, Port: > 0 })
            throw new CliException($"contact {text}: not an address; write it like {scheme}://consensus@127.0.0.1:4053.", ExitCodes.Usage);
        if (address.Protocol == scheme)
            return address;
        throw new CliException(scheme == TlsScheme
            ? $"contact {text}: with a certificate it must begin with {TlsScheme}://."
            : $"contact {text}: without TLS it must begin with {PlainScheme}://; a cluster with TLS needs --certificate, --key and "
                + "--authority.", ExitCodes.Usage);
    }
}
