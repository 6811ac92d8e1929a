using System.CommandLine;
using Akka.Configuration;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Cli;

/// <summary>How a node without a journal comes to its group.</summary>
internal enum NodeStart
{
    AsConfigured,
    Join,
    Restore,
}

/// <summary>The options that say which node a command runs as.</summary>
internal sealed class NodeOptions
{
    private readonly TlsOptions _tls = new();

    private readonly Option<string> _id = Text("--id", "ID", "The node's id, in a group whose members an operator changes.");

    private readonly Option<string> _name =
        Text("--name", "NAME", "Instead of --id: the node's name, such as its pod's, in a group that manages its own members.");

    private readonly Option<int> _voters =
        Numbers.Option("--voters", "With --name: how many nodes vote [default: 3]", 0, 1, Membership.MaxMembers / 2);

    private readonly Option<int> _maxVoters =
        Numbers.Option("--max-voters", "With --name: how many nodes vote while enough are running.", 0, 1, Membership.MaxMembers / 2);

    private readonly Option<string> _zone = Text("--zone", "NAME", "With --name: the node's zone. The voters are spread over the zones.");

    private readonly Option<string> _bootstrapNodes =
        Text("--bootstrap-nodes", "NAME,...", "With --name: the nodes that may bootstrap a new group [default: none]");

    private readonly Option<string> _peers = Text("--peers", "HOST:PORT,...",
        "The hosts of other nodes. Every address of a name is tried.");
    private readonly Option<string> _listen = Text("--listen", "HOST:PORT", "Where the node listens; 0.0.0.0 and [::] need --advertise.");
    private readonly Option<string> _advertise = Text("--advertise", "HOST", "The name by which other nodes reach this one.");

    private readonly Option<string[]> _config =
        new("--config") { Description = "A HOCON file; repeatable, a later one wins.", HelpName = "FILE" };

    private readonly Option<string> _data = new("--data")
    {
        Description = $"The node's data directory, required with --name [default: {LocalCluster.UsualFolder}/ID]",
        HelpName = "DIR",
    };

    public NodeOptions(Command command)
    {
        _voters.DefaultValueFactory = _maxVoters.DefaultValueFactory = null;
        Option[] options = [_id, _name, _voters, _maxVoters, _zone, _bootstrapNodes, _peers, _listen, _advertise, _config, _data];
        foreach (var option in options)
            command.Add(option);
        _tls.AddTo(command);
    }

    public string? IdIn(ParseResult parsed) => parsed.GetValue(_id);

    public NodeSettings Load(ParseResult parsed, NodeStart start) => NodeSettings.Load(IdIn(parsed), parsed.GetValue(_config) ?? [],
        parsed.GetValue(_data), _tls.Given(parsed), start, Flags(parsed));

    /// <summary>The settings of a stopped node. Those of an application need no address, because only its journal is opened.</summary>
    public NodeSettings LoadStopped(ParseResult parsed, NodeStart start, AppSettings application) => application.Read(parsed) is { } options
        ? NodeSettings.OfApplication(IdIn(parsed), parsed.GetValue(_data), application.FilesIn(parsed),
            HoconFiles.Stack([Flags(parsed), options, .. (parsed.GetValue(_config) ?? []).Select(HoconFiles.Read).Reverse()]))
        : Load(parsed, start);

    /// <summary>The given options that a later start needs too, beyond the node's name, folder and files.</summary>
    public string Repeat(ParseResult parsed)
    {
        Option[] options = [_voters, _maxVoters, _zone, _bootstrapNodes, _peers, _listen, _advertise, .. _tls.Options];
        return string.Concat(
            from option in options
            let given = parsed.GetResult(option)
            where given is { Implicit: false }
            from word in given.Tokens.Select(token => token.Value).Prepend(option.Name)
            select $" {word}");
    }

    private static Option<string> Text(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value };

    private Config Flags(ParseResult parsed)
    {
        var listen = parsed.GetValue(_listen) is not { } text ? default(HostAndPort?) : HostAndPort.Parse(text)
            ?? throw new CliException($"--listen {text} is invalid. Give an address such as 10.0.0.1:4053.", ExitCodes.Usage);
        var settings = new Dictionary<string, string?>
        {
            ["consensus.name"] = parsed.GetValue(_name),
            ["consensus.voters"] = parsed.GetValue(_voters) is > 0 and var voters ? $"{voters}" : null,
            ["consensus.max-voters"] = parsed.GetValue(_maxVoters) is > 0 and var most ? $"{most}" : null,
            ["consensus.zone"] = parsed.GetValue(_zone),
            ["consensus.bootstrap-nodes"] = parsed.GetValue(_bootstrapNodes),
            ["consensus.peers"] = parsed.GetValue(_peers),
            ["remote.dot-netty.tcp.hostname"] = listen is { Host: var host } ? Ports.Bindable(host.Trim('[', ']')) : null,
            ["remote.dot-netty.tcp.port"] = listen is { } given ? $"{given.Port}" : null,
            ["remote.dot-netty.tcp.public-hostname"] = parsed.GetValue(_advertise),
        };
        return ConfigurationFactory.ParseString(
            string.Concat(settings.Where(s => s.Value is not null).Select(s => $"akka.{s.Key} = {SettingValues.Quoted(s.Value!)}\n")));
    }
}
