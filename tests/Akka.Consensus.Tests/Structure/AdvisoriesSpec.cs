using System.Diagnostics;
using Xunit;

namespace Akka.Consensus.Tests.Structure;

/// <summary>NuGet reports security advisories as the warnings NU1901 to NU1904.</summary>
[Trait("Tier", "gate")]
public sealed class AdvisoriesSpec
{
    [Theory]
    [InlineData("", true)]
    [InlineData("-p:AdvisoriesAsErrors=true", false)]
    public async Task An_advisory_should_be_an_error_only_on_request(string option, bool isWarning)
    {
        var start = new ProcessStartInfo("dotnet", $"msbuild src/Akka.Consensus.Cli -getProperty:WarningsNotAsErrors {option}")
        {
            WorkingDirectory = Repository.Root,
            RedirectStandardOutput = true,
        };
        using var build = Process.Start(start)!;
        var warnings = (await build.StandardOutput.ReadToEndAsync()).Trim().Split(';');
        await build.WaitForExitAsync();

        Assert.Equal(0, build.ExitCode);
        Assert.All(["NU1901", "NU1902", "NU1903", "NU1904"], code => Assert.Equal(isWarning, warnings.Contains(code)));
    }
}
