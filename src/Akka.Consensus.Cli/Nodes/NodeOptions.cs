using System.CommandLine;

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

    private readonly Option<string> _id = new("--id") { Description = "The node's id.", HelpName = "ID", Required = true };

    private readonly Option<string[]> _config =
        new("--config") { Description = "A HOCON file; repeatable, a later one wins.", HelpName = "FILE" };

    private readonly Option<string> _data = new("--data")
    {
        Description = $"The node's folder: its journal, node.pid, node.conf [default: {LocalCluster.UsualFolder}/ID]",
        HelpName = "DIR",
    };

    public NodeOptions(Command command)
    {
        command.Add(_id);
        command.Add(_config);
        command.Add(_data);
        _tls.AddTo(command);
    }

    public string IdIn(ParseResult parsed) => parsed.GetRequiredValue(_id);

    public NodeSettings Load(ParseResult parsed, NodeStart start) =>
        NodeSettings.Load(IdIn(parsed), parsed.GetValue(_config) ?? [], parsed.GetValue(_data), _tls.Given(parsed), start);
}
