using System.CommandLine;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Client;
using Akka.Consensus.Tls;

namespace Akka.Consensus.Cli;

/// <summary>How a process outside the cluster connects to it.</summary>
/// <param name="Contacts">The contact points.</param>
/// <param name="Tls">The section <c>akka.consensus.tls</c>; empty for a cluster without TLS.</param>
internal sealed record Access(IReadOnlyList<Address> Contacts, Config Tls)
{
    /// <summary>The name of the group.</summary>
    public string Group { get; init; } = LockClientSettings.AnyGroup;

    /// <summary>Has the voters' addresses and keys; null if no connection string is given.</summary>
    public ClientDatabase? Database { get; init; }

    /// <summary>Says for each contact why it does not answer, and what to do.</summary>
    public string Explain(IConnection connection)
    {
        if (Database?.Problem is { } problem)
            return problem;
        var tried = Database is { FindsVoters: true } ? connection.Nodes : Contacts;
        var contacts = tried.Select(contact => (Contact: contact, Problem: connection.FindProblem(contact))).ToList();
        var remedy = contacts.Exists(c => c.Problem is null) ? "Check that a majority of the nodes is running"
            : Database is { FindsVoters: true } ? "If this host cannot reach these addresses, open a tunnel, and name it in --contact"
            : "Use --contact to name other nodes";
        return $"{string.Join(' ', contacts.Select(c => $"Tried {c.Contact}: {c.Problem ?? "The node responds."}"))} {remedy}.";
    }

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
    private readonly DatabaseOptions _database = new();

    private readonly Option<string[]> _contact = new("--contact")
    {
        Description = "A node of the cluster, as HOST:PORT or an Akka address. A tunnel or a Service works too. Repeatable, or "
            + $"with commas. A node that is down is skipped [default: ${Variable}, else the voters in the database, else "
            + "the three local nodes of `up`]",
        HelpName = "ADDRESS",
    };

    private readonly Option<string?> _group = new("--group")
    {
        Description = "Connect only to a group of this name (akka.consensus.group) [default: that of the contacts]",
        HelpName = "NAME",
    };

    /// <summary>Adds the options to a command.</summary>
    public static AccessOptions Of(Command command)
    {
        var options = new AccessOptions();
        command.Options.Add(options._database.File);
        command.Options.Add(options._contact);
        command.Options.Add(options._group);
        options._tls.AddTo(command);
        return options;
    }

    /// <param name="parsed">The command line.</param>
    /// <param name="waitsForDatabase">Whether the command outlasts a database that cannot be used, or has no group yet.</param>
    /// <exception cref="CliException">A contact is not an address or has the wrong protocol, or the database cannot be used.</exception>
    /// <exception cref="ConsensusConfigurationException">A certificate cannot be used.</exception>
    public Access From(ParseResult parsed, bool waitsForDatabase = false)
    {
        var (tls, nameOf) = TlsOptions.Choose(_tls.Given(parsed), configured: Config.Empty, Environment.GetEnvironmentVariable);
        TlsSettings.RequireUsable(tls, nameOf);
        var (group, named) = (parsed.GetValue(_group) is { Length: > 0 } given ? given : null, Named(parsed.GetValue(_contact)));

        // With contacts and a certificate, a command works while the database is away.
        var database = named.Length > 0 && !tls.IsEmpty ? null
            : _database.Open(parsed, group ?? LockClientSettings.UsualGroup, !tls.IsEmpty, findsVoters: named.Length == 0);
        var found = database is null || (waitsForDatabase && named.Length == 0) ? [] : Find(database, waitsForDatabase);
        var isPlain = tls.IsEmpty && (database is null || found is [{ Protocol: PlainScheme }, ..]);
        var scheme = isPlain ? PlainScheme : TlsScheme;
        IReadOnlyList<Address> contacts = named.Length > 0 ? [.. named.Select(text => Parse(text, scheme))]
            : database is not null ? found
            : [.. LocalCluster.Default.Contacts.Select(c => c.WithProtocol(scheme))];
        return new Access(contacts, tls) { Group = group ?? LockClientSettings.AnyGroup, Database = database };
    }

    private static IReadOnlyList<Address> Find(ClientDatabase database, bool toleratesFailure)
    {
        try
        {
            return database.Find(ClusterQuery.Patience);
        }
        catch (IOException) when (toleratesFailure)
        {
            return [];
        }
        catch (IOException failure)
        {
            throw new CliException($"{failure.Message} {DatabaseOptions.Remedy}", ExitCodes.Unavailable);
        }
    }

    private static string[] Named(string[]? given)
    {
        var texts = (given is { Length: > 0 } ? string.Join(',', given) : Terminal.Variable(Variable))
            ?.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return given is { Length: > 0 } && texts is []
            ? throw new CliException("--contact is empty. Give an address such as 127.0.0.1:4053.", ExitCodes.Usage)
            : texts ?? [];
    }

    private static Address Parse(string text, string scheme)
    {
        if (HostAndPort.Parse(text) is var (host, port))
            return new Address(scheme, LocalCluster.SystemName, host, port);
        if (!ActorPath.TryParseAddress(text, out var address) || address is not { Host.Length: > 0, Port: > 0 })
            throw new CliException($"The contact {text} is not an address. Give one such as 127.0.0.1:4053.", ExitCodes.Usage);
        if (address.Protocol == scheme)
            return address;
        throw new CliException(scheme == TlsScheme
            ? $"With TLS, the contact {text} must begin with {TlsScheme}://."
            : $"Without TLS, the contact {text} must begin with {PlainScheme}://. A cluster with TLS needs --certificate, --key and "
                + $"--authority, or its database in {DatabaseOptions.Variable}.", ExitCodes.Usage);
    }
}
