using System.CommandLine;

namespace Akka.Consensus.Cli;

/// <summary><c>decide</c>: decides a write-once value.</summary>
internal static class DecideCommand
{
    public static Command Create()
    {
        var name = new Argument<string>("NAME") { Description = "The register." };
        var value = new Argument<string?>("VALUE")
        {
            Description = $"The value to propose, if none is decided yet. {StoredValue.ArgumentHelp}",
            Arity = ArgumentArity.ZeroOrOne
        };
        var json = ClusterQuery.JsonOption();
        var command = new Command("decide",
            "Propose a value for a write-once register, and print the decided value.") { name, value, json };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed =>
            RunAsync(access.From(parsed), parsed.GetValue(name)!, parsed.GetValue(value), parsed.GetValue(json)));
        return command;
    }

    private static async Task<int> RunAsync(Access access, string name, string? value, bool json)
    {
        var proposed = value is null ? null : StoredValue.Read(value);
        var decided = await ClusterQuery.AskAsync(access,
            (connection, stop) => AskAsync(ConsensusRegister.Get(connection.System), name, proposed, stop));
        if (json)
            Terminal.Out.Line(Json.Text(DecidedJson.Of(name, decided)));
        else if (decided is not null)
            Terminal.WriteValue(decided);

        if (decided is not null)
            return ExitCodes.Success;
        if (!json)
            Failures.Warn($"No value is decided for the register {name}.");
        return ExitCodes.Failure;
    }

    private static async Task<byte[]?> AskAsync(IConsensusRegister registers, string name, byte[]? value, CancellationToken stop)
    {
        try
        {
            return (value is null ? await registers.ReadAsync(name, stop) : await registers.DecideAsync(name, value, stop))?.ToArray();
        }
        catch (ArgumentException wrong)
        {
            throw new CliException(wrong.Message.Split(" (Parameter", 2)[0], ExitCodes.Usage);
        }
    }
}
