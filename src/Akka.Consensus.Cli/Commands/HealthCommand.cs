using System.CommandLine;

namespace Akka.Consensus.Cli;

/// <summary><c>health</c>: tells whether a node does its part and reaches a quorum; for health checks of containers and services.</summary>
internal static class HealthCommand
{
    public static Command Create()
    {
        var json = ClusterQuery.JsonOption();
        var command = new Command("health", "Check that each --contact is healthy and can reach a quorum.") { json };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => RunAsync(access.From(parsed), parsed.GetValue(json)));
        return command;
    }

    private static async Task<int> RunAsync(Access access, bool json)
    {
        if (access.Contacts.Count == 0)
            throw new CliException(access.Database!.Problem!, ExitCodes.Unavailable);
        var nodes = await ClusterQuery.AskAsync(access, (connection, stop) =>
            Task.WhenAll(access.Contacts.Select(contact => NodeHealth.OfAsync(connection.System, contact, stop))));
        if (json)
        {
            var each = nodes.Select(n => new HealthJson(
                n.Node, n.Contact.ToString(), n.IsHealthy, n.Leader, n.IsHealthy ? null : n.Says, n.ToleratedFailures, n.Warnings));
            Terminal.Out.Line(Json.Text(
                new HealthsJson(nodes.Length, nodes.All(n => n.IsHealthy), [.. each], nodes.Min(n => n.ToleratedFailures))));
        }

        foreach (var node in nodes)
        {
            if (!node.IsHealthy)
                Failures.Warn(node.Says);
            else if (!json)
                Terminal.Out.Line(node.Says);
            foreach (var warning in node.Warnings)
                Failures.Warn($"Warning for {node.Node}: {warning.TrimEnd('.')}.");
        }

        return nodes.Max(n => n.ExitCode);
    }
}
