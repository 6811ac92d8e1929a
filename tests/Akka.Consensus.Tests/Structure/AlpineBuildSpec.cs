using System.Diagnostics;
using Xunit;

namespace Akka.Consensus.Tests.Structure;

/// <summary>Generates the library's messages with an SDK that claims to be for musl. An empty folder stands for unusable tools.</summary>
[Trait("Tier", "gate")]
public sealed class AlpineBuildSpec : TestBed
{
    private const string OnMusl = "-p:NETCoreSdkPortableRuntimeIdentifier=linux-musl-x64";

    private string WithoutBundledProtoc => $"-p:Protobuf_PackagedToolsPath={Folder}";

    [Fact]
    public async Task A_protoc_that_cannot_run_should_fail_the_build_with_the_remedy()
    {
        var (exitCode, output) = await GenerateAsync([OnMusl, WithoutBundledProtoc]);

        Assert.Equal(1, exitCode);
        Assert.Contains("PROTOBUF_PROTOC=/usr/bin/protoc", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_remedy_should_work()
    {
        var (_, protoc) = await RunAsync(["-t:Protobuf_ResolvePlatform", "-getProperty:Protobuf_ProtocFullPath"]);

        AssertGenerated(await GenerateAsync([OnMusl, WithoutBundledProtoc], protoc.Trim()));
    }

    [Fact]
    public async Task A_bundled_protoc_that_runs_should_be_used() => AssertGenerated(await GenerateAsync([OnMusl]));

    private void AssertGenerated((int ExitCode, string Output) build)
    {
        Assert.True(build.ExitCode == 0, build.Output);
        Assert.NotEmpty(Directory.GetFiles(Folder, "*.cs", SearchOption.AllDirectories));
    }

    private Task<(int ExitCode, string Output)> GenerateAsync(string[] options, string? protoc = null) =>
        RunAsync(["-t:Protobuf_Compile", $"-p:Protobuf_IntermediatePath={Folder}/", .. options], protoc);

    private static async Task<(int ExitCode, string Output)> RunAsync(string[] options, string? protoc = null)
    {
        var start = new ProcessStartInfo("dotnet", ["msbuild", "src/Akka.Consensus", "-nodeReuse:false", .. options])
        {
            WorkingDirectory = Repository.Root,
            RedirectStandardOutput = true,
            Environment = { ["PROTOBUF_PROTOC"] = protoc },
        };
        using var build = Process.Start(start)!;
        var output = await build.StandardOutput.ReadToEndAsync();
        await build.WaitForExitAsync();
        return (build.ExitCode, output);
    }
}
