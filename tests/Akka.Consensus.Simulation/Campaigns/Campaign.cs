using System.Diagnostics;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Campaigns;

/// <summary>Which seeds to run, and for how long.</summary>
internal sealed record CampaignOptions
{
    public ulong From { get; init; } = 1;

    public required ulong Seeds { get; init; }

    /// <summary>The time after which no new seed is started.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.MaxValue;

    /// <summary>The number of seeds that run in parallel.</summary>
    public int Parallel { get; init; } = Environment.ProcessorCount;

    /// <summary>The number of failures after which no new seed is started.</summary>
    public int MaxFailures { get; init; } = 10;

    /// <inheritdoc cref="RunRequest.IsHashed"/>
    public bool IsHashed { get; init; }
}

/// <summary>Runs many seeds of a subject in parallel, and reports them in seed order.</summary>
internal sealed class Campaign(Subject subject, CampaignOptions options, CancellationToken cancelled = default)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, Timed> _early = [];
    private readonly Stopwatch _watch = new();
    private readonly CampaignResult _result = new(subject);
    private ulong _begun;
    private ulong _told;
    private bool _isOver;
    private Exception? _broken;

    private readonly record struct Timed(RunResult Run, TimeSpan Took);

    /// <summary>Called for each run, in the order of the seeds, by one thread at a time.</summary>
    public Action<RunResult, CampaignResult>? Told { get; init; }

    /// <summary>
    /// Runs until the seeds or the time are exhausted, too many runs fail, or it is cancelled. Reports the runs completed until then.
    /// </summary>
    public CampaignResult Run()
    {
        _watch.Start();
        var threads = Enumerable.Range(0, Math.Max(1, options.Parallel)).Select(_ => new Thread(Work)).ToList();
        threads.ForEach(t => t.Start());
        threads.ForEach(t => t.Join());
        _result.Took = _watch.Elapsed;
        return _broken is null ? _result : throw new InvalidOperationException("the simulator itself has failed", _broken);
    }

    private void Work()
    {
        try
        {
            while (Begin() is { } seed)
            {
                var started = _watch.Elapsed;
                var run = subject.Run(new RunRequest(seed) { IsHashed = options.IsHashed });
                End(seed, new Timed(run, _watch.Elapsed - started));
            }
        }
        catch (Exception exception)
        {
            lock (_lock)
            {
                _isOver = true;
                _broken = exception;
            }
        }
    }

    private ulong? Begin()
    {
        lock (_lock)
        {
            if (_isOver || _begun == options.Seeds || _watch.Elapsed >= options.Limit || cancelled.IsCancellationRequested)
                return null;
            return options.From + _begun++;
        }
    }

    private void End(ulong seed, Timed timed)
    {
        lock (_lock)
        {
            _early.Add(seed, timed);
            while (!_isOver && _early.Remove(options.From + _told, out var next))
            {
                _told++;
                _result.Add(next.Run, next.Took);
                _isOver = _result.Failures.Count >= options.MaxFailures;
                Told?.Invoke(next.Run, _result);
            }
        }
    }
}
