using System.Diagnostics.Metrics;
using System.Net;
using Akka.Consensus.Hosting;
using Akka.Consensus.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>What the console and the metrics show of a scheduled job.</summary>
public sealed class SchedulesPageSpec : OneVoterConsole
{
    private const string Name = "<b>report";

    private static readonly string RunNow = $"run-job?name={Uri.EscapeDataString(Name)}";

    [Fact]
    public async Task An_operator_should_run_a_job_and_see_its_failure_and_its_recovery()
    {
        await Site.UntilShownAsync("schedules", "The group has no scheduled job.");
        Assert.Equal(HttpStatusCode.Conflict, (await Site.GetAsync(RunNow)).Status);
        var (report, problems) = (new Report(), WorkerProblems.Of(Locks)!);
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddSingleton(Locks).AddSingleton(report).AddScheduledWorker<Report>(Name, "0 2 29 2 *", "Europe/Berlin");
        using var host = builder.Build();
        await host.StartAsync();
        await Site.UntilShownAsync("schedules", Name, "0 2 29 2 *", "Europe/Berlin", "idle", "-02-29T01:00:00Z", RunNow);
        var next = (DateTimeOffset)(await Site.JsonAsync("schedules?"))[0]!["next"]!;

        Assert.Contains("Requested a run of", (await Site.ConfirmAsync(RunNow)).Text, StringComparison.Ordinal);

        await Site.UntilShownAsync("schedules", "failed:IOException");
        await UntilAsync(() => problems.Text?.Contains($"'{Name}' failed with IOException", StringComparison.Ordinal) == true);
        Assert.Equal((1, next.ToUnixTimeSeconds()), (Gauge("failing"), Gauge("next_time")));
        report.IsBroken = false;
        await Site.UntilShownAsync("schedules", "succeeded");
        await UntilAsync(() => problems.Text is null && Gauge("failing") == 0);
        await host.StopAsync();
        await Site.UntilShownAsync("schedules", "unowned");
        Assert.Null(Gauge("next_time"));
    }

    private static long? Gauge(string name)
    {
        long? found = null;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == $"akka.consensus.schedules.{name}")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>(
            (_, value, tags, _) => found = tags.ToArray().Contains(new("worker", Name)) ? value : found);
        listener.Start();
        listener.RecordObservableInstruments();
        return found;
    }

    private sealed class Report : IScheduledWorker
    {
        public volatile bool IsBroken = true;

        public Task RunAsync(ScheduledRun run, CancellationToken cancellationToken) =>
            IsBroken ? throw new IOException("The disk is full.") : Task.CompletedTask;
    }
}
