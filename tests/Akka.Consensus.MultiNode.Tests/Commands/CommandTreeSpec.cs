using System.CommandLine;
using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

public sealed class CommandTreeSpec
{
    [Fact]
    public void A_contact_before_a_subcommand_should_apply_to_it()
    {
        var lines = (from parent in Below(CommandTree.Build(), [])
                     where ContactOf(parent.Command) is not null
                     from child in parent.Command.Subcommands
                     where child.Name != "verify" // reads only a file
                     select (string[])[.. parent.Path, "--contact", "a:1", "--contact=b:2", child.Name, "--", "1"]).ToList();

        Assert.Contains(lines, line => line[0] == "leader");
        Assert.All(lines.Select(CommandTree.Parse),
            parsed => Assert.Equal(["a:1", "b:2"], parsed.GetRequiredValue(ContactOf(parsed.CommandResult.Command)!)));
    }

    [Fact]
    public void No_help_should_show_a_type_or_a_record() => Assert.All(Below(CommandTree.Build(), []), command =>
    {
        using var output = new StringWriter();
        CommandTree.Parse([.. command.Path, "--help"]).Invoke(new InvocationConfiguration { Output = output });
        Assert.DoesNotMatch(@"[A-Z]\w+\s+\{\s+[A-Z]\w+\s+=|default:\s+(System|Akka)\.", output.ToString());
    });

    private static Option<string[]>? ContactOf(Command command) =>
        command.Options.OfType<Option<string[]>>().FirstOrDefault(option => option.Name == "--contact");

    private static IEnumerable<(Command Command, string[] Path)> Below(Command command, string[] path) =>
        command.Subcommands.SelectMany(child => Below(child, [.. path, child.Name])).Prepend((command, path));
}
