using System.CommandLine;
using Akka.Consensus.Actors.Restoring;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Cli;

/// <summary><c>restore</c> and <c>recover</c>: begin a new group in the folder of a stopped node.</summary>
internal static class NewGroupCommands
{
    private const string Sentence = "the other voters are permanently lost";

    private const string RestoreSentence = "the old group is stopped";

    public static Command CreateRestore()
    {
        var (file, epoch, json) = (BackupCommand.FileArgument(), EpochOption(), ClusterQuery.JsonOption());
        var drill = new Option<bool>("--drill")
        {
            Description = "Only try out the backup: the node stops no other node, adds none, and joins no Akka cluster.",
        };
        var force = new Option<bool>("--force") { Description = "Do not ask for the confirmation that the old group is stopped." };
        var command = new Command("restore", "Create a new group from a backup, in an empty data directory.")
        {
            file, epoch, drill, force, json,
        };
        var (node, application) = (new NodeOptions(command), new AppSettings(command));
        command.SetAction(async parsed =>
        {
            var backup = BackupCommand.Read(parsed.GetRequiredValue(file));
            var (next, isDrill) = (EpochAfter(backup.Membership, parsed.GetValue(epoch)), parsed.GetValue(drill));

            // Loading the settings writes into the data directory, so these two come first. The id may also be in a file.
            RefuseUsedId(backup, node.IdIn(parsed));
            if (!isDrill && !parsed.GetValue(force))
                ConfirmRestore();
            var settings = node.LoadStopped(parsed, NodeStart.Restore, application);
            RefuseUsedId(backup, settings.Id);
            using var pid = PidFile.Claim(settings.Id, settings.Folder);
            await using var offline = new OfflineNode(settings.Config) { MinTokenEpoch = parsed.GetValue(epoch) };
            await offline.RestoreAsync(backup, next, isDrill);
            return SayWhatIsNext(settings, node.Repeat(parsed), next, isDrill, parsed.GetValue(json));
        });
        return command;
    }

    public static Command CreateRecover()
    {
        var (epoch, json) = (EpochOption(), ClusterQuery.JsonOption());
        var command = new Command("recover",
            "Create a new group from a surviving node, after the permanent loss of a majority.") { epoch, json };
        var (node, application) = (new NodeOptions(command), new AppSettings(command));
        command.SetAction(parsed => RecoverAsync(node.LoadStopped(parsed, NodeStart.AsConfigured, application), node.Repeat(parsed),
            parsed.GetValue(epoch), parsed.GetValue(json)));
        return command;
    }

    private static Option<int> EpochOption()
    {
        var option = Numbers.Option("--epoch", "Move the tokens to this epoch, above all tokens of lower ones.", 0, 1, BeginEpoch.Max);
        option.DefaultValueFactory = null;
        return option;
    }

    private static int EpochAfter(Membership old, int given)
    {
        var epoch = given == 0 ? old.Epoch + 1 : given;
        return epoch > old.Epoch && epoch <= BeginEpoch.Max ? epoch : throw new CliException(
            $"The new epoch must be above the old one, {old.Epoch}, and at most {BeginEpoch.Max}.", ExitCodes.Usage);
    }

    private static void RefuseUsedId(Backup backup, string? own)
    {
        if (backup.Membership.UsedIds.Any(id => id.Value == own))
            throw new CliException($"The old group has used the ids {string.Join(", ", backup.Membership.UsedIds)}. Give a new --id.");
    }

    private static void ConfirmRestore()
    {
        Terminal.Error.Lines(
        [
            "The new group replaces the group of this backup. If nodes of that group still run and meet the new one, they stop.",
            $"To continue, type: {RestoreSentence}",
        ]);
        if (Terminal.ReadLine()?.Trim() != RestoreSentence)
        {
            throw new CliException("The confirmation does not match, so nothing was changed. To try out a backup, add --drill. "
                + "To confirm in a script, add --force.");
        }
    }

    private static async Task<int> RecoverAsync(NodeSettings settings, string options, int given, bool json)
    {
        var nothing = new CliException(
            $"{settings.Folder} contains no member's journal. Give a surviving node's data directory with --data.");
        using var pid = Directory.Exists(settings.Folder) ? PidFile.Claim(settings.Id, settings.Folder) : throw nothing;
        await using var node = new OfflineNode(settings.Config) { MinTokenEpoch = given };
        var survivor = await node.ReadAsync();
        var epoch = survivor.Acceptor.VotingPermission.IsAdmitted ? EpochAfter(survivor.Acceptor.Membership, given) : throw nothing;
        Warn(json ? Terminal.Error : Terminal.Out, settings, survivor);
        if (Terminal.ReadLine()?.Trim() != Sentence)
            throw new CliException("The confirmation does not match, so no new group was created.");
        await node.RecoverAsync(survivor, epoch);
        return SayWhatIsNext(settings, options, epoch, isDrill: false, json);
    }

    private static void Warn(LineWriter to, NodeSettings settings, Survivor survivor)
    {
        var id = settings.Id;
        var (log, saved) = (survivor.Acceptor, survivor.Snapshot?.Index.Value ?? 0);
        var (last, chosen) = (Math.Max(log.Log.Last.Value, saved), Math.Max(log.Committed.Value, saved));
        var others = log.Membership.Members.Select(m => m.Id.Value).Where(other => other != id).DefaultIfEmpty("none");
        to.Lines(
        [
            $"{id} has the log up to entry {last}, accepted in ballot {log.Accepted}. The entries up to {chosen} are known to be chosen.",
            $"Entries after {chosen} may differ from those that clients have seen. Entries after {last} are lost.",
            log.Membership.IsVoter(new Core.NodeId(id))
                ? "Registers that were decided without this node are lost, too."
                : "This node does not vote, so it lacks most registers. Recover a voter if one has survived.",
            $"All sessions are closed. These members are refused from now on: {string.Join(", ", others)}.",
            DescribeFolder(settings),
            $"To continue, type: {Sentence}",
        ]);
    }

    private static string DescribeFolder(NodeSettings settings) => $"The data directory is {settings.Folder}."
        + (settings.IsEmbedded ? $" The settings were read from {string.Join(", ", settings.Files)} and the environment variables." : "");

    private static int SayWhatIsNext(NodeSettings settings, string options, int epoch, bool isDrill, bool json)
    {
        var files = settings.Files.Where(f => f != Path.Combine(settings.Folder, NodeSettings.ConfigFileName));
        var name = settings.Config.GetString("akka.consensus.name", "");
        var start = $"akka-consensus node {(name.Length > 0 ? $"--name {name}" : $"--id {settings.Id} --join")} --data {settings.Folder}"
            + string.Concat(files.Select(f => $" --config {f}")) + options;
        if (settings.IsEmbedded)
            start = $"the application with {(name.Length > 0 ? $"Name = {name}" : $"NodeId = {settings.Id} and Join = true")}";
        if (json)
        {
            Terminal.Out.Line(Json.Text(new NewGroupJson(settings.Id, epoch, settings.Folder, start, isDrill)));
            return ExitCodes.Success;
        }

        Terminal.Out.Lines([$"{settings.Id} is the only voter of a new group, in epoch {epoch}.", DescribeFolder(settings)]);
        var howToStart = settings.IsEmbedded ? $"Start {start}." : $"Start the node: {start}";
        if (isDrill)
        {
            Terminal.Out.Lines(
            [
                "This is a drill. The node stops no other node, adds none, and is an Akka cluster of its own.",
                "Its tokens are higher than the real group's, so keep it away from real databases and their fencing guards.",
                howToStart,
            ]);
            return ExitCodes.Success;
        }

        Terminal.Out.Lines(
        [
            "Clients of the old group may still believe that they hold locks. Stop them first, or wait for the longest session-ttl.",
            howToStart,
            name.Length > 0
                ? "Then start the other nodes with empty data directories. They are added automatically."
                : "Then start other nodes with --join, new ids and empty data directories, and add them: akka-consensus members add ID ID",
        ]);
        return ExitCodes.Success;
    }
}
