using Akka.Consensus.Core.Members;
using Akka.Consensus.Hosting;
using Manual;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Docs;

/// <summary>The manual's backend of a palette runs against a group.</summary>
public sealed class PaletteSampleSpec : IAsyncLifetime
{
    private readonly IHost _host = TestHost.Create(akka => akka
        .WithConsensusForDevelopment(options =>
        {
            options.OperatorSecret = "the secret of this test group";
            options.RequestTimeout = Patience;
        }));

    public async Task InitializeAsync()
    {
        await _host.StartAsync();
        await UntilAsync(() => Consensus.Get(_host.System()).Peers.Identity.Stamp?.Level == Versions.Current);
        await ReplicatedLocks.Get(_host.System()).Get("orders/42").AcquireAsync(Patience);
    }

    public async Task DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    [Fact(DisplayName = "Each command of the palette should be in the manual, have a help text, and respond")]
    public async Task Each_command_should_respond()
    {
        var backend = new PaletteBackend(_host.System());

        foreach (var (name, help) in PaletteBackend.Commands)
        {
            Assert.Contains($"`{name}", DocsSpec.Page("docs/operations/petabridge-cmd.md"), StringComparison.Ordinal);
            Assert.NotEmpty(help);
            Assert.NotEmpty(await backend.RunAsync(name, name == "history" ? ["orders/42"] : []));
        }

        Assert.Contains("orders/42", await backend.RunAsync("history", ["orders/42"]), StringComparison.Ordinal);
        Assert.Contains("exclusive", await backend.RunAsync("locks", ["orders/42"]), StringComparison.Ordinal);
        Assert.NotEmpty(await backend.RunAsync("cluster", ["members"]));
        Assert.NotEmpty(await backend.RunAsync("cluster", ["actors"]));
    }

    [Fact(DisplayName = "The palette should refuse wrong arguments, and use the process's secret only if it has an operator's name")]
    public async Task Errors_should_fail_the_task()
    {
        PaletteBackend reader = new(_host.System()), @operator = new(_host.System(), operatorName: "pbm");

        await Assert.ThrowsAsync<ArgumentException>(() => reader.RunAsync("history", []));
        await Assert.ThrowsAsync<ArgumentException>(() => reader.RunAsync("status", ["orders/42"]));
        foreach (var action in new[] { "down", "leave" })
        {
            await Assert.ThrowsAsync<UnauthorizedAccessException>(() => reader.RunAsync("cluster", [action, "nobody"]));

            // The member is looked up only after the leader has accepted the secret.
            await Assert.ThrowsAsync<OperationRefusedException>(() => @operator.RunAsync("cluster", [action, "nobody"]));
        }
    }
}
