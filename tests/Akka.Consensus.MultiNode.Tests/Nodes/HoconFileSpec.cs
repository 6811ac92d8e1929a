using Akka.Configuration;
using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Nodes;

/// <summary>Configuration files as people write them.</summary>
public sealed class HoconFileSpec : IDisposable
{
    private static readonly Dictionary<string, string> Variables = new() { ["HOST"] = "10.0.0.7", ["ODD"] = "a \"b\" \\ ${c} #d" };

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;

    [Theory]
    [InlineData("a = ${HOST}", "10.0.0.7")]
    [InlineData("a = ${?ODD}", "a \"b\" \\ ${c} #d")]
    [InlineData("a = first\na = ${?UNSET}", "first")]
    [InlineData("a = ${?UNSET}", null)]
    [InlineData("a = \"tcp://\"${HOST}\":1\" // a comment", "tcp://10.0.0.7:1")]
    [InlineData("a = ${b.c}\nb { c = 5 }", "5")]
    [InlineData("a = x\na = ${a}y", "xy")]
    [InlineData("a = \"${HOST}\"", "${HOST}")]
    [InlineData("a = 00:00:10", "00:00:10")]
    [InlineData("\uFEFF{\r\n  \"a\": \"json\",\r\n  \"b\": [1, 2]\r\n}\r\n", "json")]
    [InlineData("# a comment\ra = 1\rb = 2\r", "1")]
    [InlineData("a = before\ninclude \"other.conf\"", "included")]
    [InlineData("include required(file(\"other\"))\na = after", "after")]
    [InlineData("a = ${HOST}:4053", "10.0.0.7:4053")]
    [InlineData("a = C:\\my data\\x", "C:\\my data\\x")]
    [InlineData("b { c = host:1 }\nd = ${b}\na = ${b.c}", "host:1")]
    [InlineData("\"b\" { \"c\": 5 }\na = ${b.c}", "5")]
    [InlineData("b.c = 5\na = ${?\"b\".c}", "5")]
    [InlineData("\"b.c\" = 5\nb.c = 6\na = ${\"b.c\"}", "5")]
    public void A_value_should_be_what_HOCON_says(string text, string? value) => Assert.Equal(value, Read(text).GetString("a"));

    [Theory]
    [InlineData("a = [${?UNSET}, x]", "x")]
    [InlineData("a = [x, ${?UNSET}, ${?UNSET}, y, ${?UNSET}]", "x", "y")]
    [InlineData("a = [\r\n ${?UNSET},\r\n x\r\n , y\r\n]", "x", "y")]
    [InlineData("a = [x]\na += ${?UNSET}", "x")]
    [InlineData("\"a\" = [x]\na += y", "x", "y")]
    [InlineData("a = [one:1, ${HOST}:2, \",,\", \"\"]", "one:1", "10.0.0.7:2", ",,", "")]
    public void A_list_should_have_its_elements(string text, params string[] elements) =>
        Assert.Equal(elements, Read(text).GetStringList("a"));

    [Fact]
    public void An_included_file_should_refer_to_its_own_keys()
    {
        Write("part.conf", "b = own\na = ${?b}");

        Assert.Equal("own", Read("inner { include \"part.conf\" }").GetString("inner.a"));
    }

    [Theory]
    [InlineData("a = akka.tcp://host:1")]
    [InlineData("a = [akka.tcp://host:1\n]")]
    [InlineData("a = [::1]:4053")]
    [InlineData("a = c2VjcmV0==")]
    [InlineData("a = open*sesame")]
    [InlineData("a = me@host")]
    [InlineData("a = [{ b = ${?UNSET} }]")]
    [InlineData("b.c = 1, copy = ${b}, a = ${?copy.c}")]
    [InlineData("b.c = 1, copy = ${b}, copy.d = 2, a = ${copy}")]
    public void What_would_be_misread_should_be_refused_with_its_line(string text) => Assert.Contains("node.conf: line 2: ",
        Assert.Throws<CliException>(() => Read($"first = 1\n{text}")).Message, StringComparison.Ordinal);

    [Fact]
    public void Lists_and_objects_should_take_substitutions_and_includes()
    {
        var config = Read("""
            list = [
              one # a comment
              ${HOST}
            ]
            list += three
            inner { include "other.conf" }
            copy = ${inner}
            """);

        Assert.Equal(["one", "10.0.0.7", "three"], config.GetStringList("list"));
        Assert.Equal("included", config.GetString("copy.a"));
    }

    [Fact]
    public void The_keys_of_Akka_should_have_the_same_durations_and_switches()
    {
        var config = Read("akka.cluster { seed-node-timeout = 1m30s, log-info = False }");

        Assert.Equal(TimeSpan.FromSeconds(90), config.GetTimeSpan("akka.cluster.seed-node-timeout"));
        Assert.False(config.GetBoolean("akka.cluster.log-info", true));
    }

    [Theory]
    [InlineData("a.b = ${UNSET}", "a.b: UNSET is neither")]
    [InlineData("a = ${b}\nb = ${a}", "cycle")]
    [InlineData("a { b = ${a} }", "cycle")]
    [InlineData("include \"node.conf\"", "includes itself")]
    [InlineData("a {\n b = 1", "{ of a is not closed")]
    [InlineData("a = 1\n}", "line 2")]
    [InlineData("a = [1, 2\nb = 3", "value of a do not match")]
    [InlineData("a = \"open\nb = 3", "line 1")]
    [InlineData("akka.remote.dot-netty.tcp.port = http", "akka.remote.dot-netty.tcp.port: 'http' is not a number")]
    [InlineData("akka.cluster.seed-node-timeout = soon", "akka.cluster.seed-node-timeout: 'soon' is not a duration")]
    [InlineData("akka.consensus.publish-events = sure", "akka.consensus.publish-events")]
    [InlineData("akka.consensus.electoin-timeout = 1s", "akka.consensus.electoin-timeout is not a setting")]
    public void An_error_should_name_its_file_and_its_key(string text, string words)
    {
        var (wrong, right) = (Write("node.conf", text), Write("right.conf", "akka.loglevel = INFO"));

        var refused = Assert.Throws<CliException>(() => NodeSettings.Load("node-1", [wrong, right], _folder, Config.Empty));

        Assert.StartsWith($"configuration {wrong}: ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(words, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_should_refuse_a_misplaced_secret_and_name_its_file()
    {
        var file = Write("secrets.conf", "consensus { operator-secret = \"open sesame\" }");

        var refusal = Assert.Throws<CliException>(() => NodeSettings.Load("node-1", [file], _folder, Config.Empty));

        Assert.Contains(file, refusal.Message, StringComparison.Ordinal);
        Assert.Contains("akka.consensus.operator-secret", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_shipped_files_should_read_as_Akka_reads_them() =>
        Assert.All(Directory.GetFiles(Path.Combine(Repository.Root, "hocon")), file => Assert.Equal(
            KeysOf(ConfigurationFactory.ParseString(File.ReadAllText(file))), KeysOf(HoconFiles.Read(file))));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static IEnumerable<string> KeysOf(Config config) => config.AsEnumerable().SelectMany(item =>
        item.Value.IsObject() ? KeysOf(item.Value.ToConfig()).Select(key => $"{item.Key}.{key}") : [item.Key]);

    private string Write(string name, string text)
    {
        var path = Path.Combine(_folder, name);
        File.WriteAllText(path, text);
        return path;
    }

    private Config Read(string text)
    {
        Write("other.conf", "a = included");
        return new HoconResolver(HoconSource.Read(Write("node.conf", text)), Variables.GetValueOrDefault).Resolve();
    }
}
