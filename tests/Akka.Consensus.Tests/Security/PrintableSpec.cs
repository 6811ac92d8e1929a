using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Security;
using Xunit;

namespace Akka.Consensus.Tests.Security;

/// <summary>How untrusted text is shown on a terminal and in a log.</summary>
public sealed class PrintableSpec
{
    [Fact(DisplayName = "Control, invisible, bidirectional and line-break characters should be replaced, and all other text kept")]
    public void Text_should_be_shown_without_what_commands_a_terminal()
    {
        Assert.Equal("a\uFFFDb\uFFFD[31mc\uFFFDd\uFFFDe\uFFFDf\uFFFDg", Printable.Text("a\nb\u001b[31mc\u202ed\u009be\u2028f\ud83dg"));
        Assert.Equal("größe 鎖 \U0001F512 'x'", Printable.Text("größe 鎖 \U0001F512 'x'"));
    }

    [Fact(DisplayName = "JSON should keep its meaning when unprintable characters are escaped")]
    public void Json_should_keep_its_meaning() =>
        Assert.Equal("\"a\\u202eb\\udb40\\udc01\U0001F512\"", Printable.Json("\"a\u202eb\U000E0001\U0001F512\""));

    [Fact(DisplayName = "A name with a line break should not start a new log line, in any argument position and at any level")]
    public async Task A_name_should_not_begin_a_line_of_the_log()
    {
        using var system = ActorSystem.Create("log",
            ConfigurationFactory.ParseString("akka { loglevel = INFO, stdout-loglevel = OFF, loggers = [] }"));
        var logged = new RecordedLog(system);

        system.Log.Info("{0} leads", "a\nforged");
        system.Log.Warning("{0} and {1}", 1, new NodeName("b\r\nforged"));
        system.Log.Error(new InvalidOperationException("x"), "{0}", "c\u001b[31m");
        var lines = logged.Lines(_ => true).ToList();
        await system.Terminate();

        Assert.Equal(["a\uFFFDforged leads", "1 and b\uFFFD\uFFFDforged", "c\uFFFD[31m"], lines);
    }

    private sealed record NodeName(string Value)
    {
        public override string ToString() => Value;
    }
}
