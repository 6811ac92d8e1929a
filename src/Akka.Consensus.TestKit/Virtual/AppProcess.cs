using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>A process of the application, and what faults do to it.</summary>
internal sealed class AppProcess : Process
{
    /// <summary>As a duration: until the test ends the fault.</summary>
    private const long Endless = 5L * 24 * 3600 * Schedule.Second;

    private readonly SimulationRun _run;
    private int _pauses;
    private long _deafFor;
    private long _deafUntil;

    public AppProcess(SimulationRun run, string name, Clock clock)
        : base(run.World, run.World.NextClient, name, clock)
    {
        _run = run;
        run.World.AddClient(this);
        Life = new Life(run, this);
    }

    /// <summary>What it has since its last start.</summary>
    public Life Life { get; private set; }

    /// <summary>Null for the process of the test itself.</summary>
    public SimulatedProcess? Facade { get; set; }

    /// <summary>What it runs at each start.</summary>
    public List<Func<Task>> Programs { get; } = [];

    /// <summary>Whether any of its code has run.</summary>
    public bool HasRun { get; set; }

    public override bool IsUp => !Life.IsOver;

    /// <summary>How much longer its next call of a resource takes on the way.</summary>
    public long NextCallDelay { get; set; }

    /// <inheritdoc cref="SimulatedProcess.ClockOffset"/>
    public TimeSpan ClockOffset { get; set; }

    /// <summary>Its clients have timers of their own.</summary>
    public override void TakeTurn()
    {
    }

    public override int Crash()
    {
        if (IsUp)
            Note("crashes");
        Life.IsOver = true;

        // The life keeps what a pause has held back, and runs none of it.
        Resume();
        return 0;
    }

    public void Restart()
    {
        if (IsUp)
            return;
        Note("starts again");
        Life = new Life(_run, this);
        foreach (var program in Programs)
            Life.Start(program);
    }

    public void Freeze()
    {
        if (!IsUp)
            return;
        Note("is paused");
        _pauses++;
        Pause();
    }

    /// <summary>The process resumes in a step of its own: its work must not run within that of the caller.</summary>
    public void Thaw()
    {
        var ended = _pauses;
        World.Schedule.After(0, () =>
        {
            if (!IsPaused || ended != _pauses)
                return;
            Note("resumes");
            Resume();
        });
    }

    public void Isolate()
    {
        Note("is cut off from the voters");
        foreach (var voter in World.Nodes)
        {
            World.Conditions.Cut(Number, voter.Number, Endless);
            World.Conditions.Cut(voter.Number, Number, Endless);
        }
    }

    public void Reconnect()
    {
        if (World.Conditions.IsBlocked(Number, World.Nodes[0].Number))
            Note("reaches the voters again");
        foreach (var voter in World.Nodes)
        {
            World.Conditions.Restore(Number, voter.Number);
            World.Conditions.Restore(voter.Number, Number);
        }
    }

    /// <summary>From its next answer on, all answers are lost for a time. Otherwise the client's next attempt would get it.</summary>
    public void LoseAnswers(long duration) => _deafFor = duration;

    /// <summary>Whether a message of a voter is lost.</summary>
    public bool Loses(IMessage message)
    {
        if (message is not (SessionAnswers or IReply))
            return false;
        if (_deafFor > 0)
        {
            Note($"loses an answer, and its repeats for {Timeline.Seconds(_deafFor)}");
            (_deafUntil, _deafFor) = (_run.Now + _deafFor, 0);
        }

        return _run.Now < _deafUntil;
    }

    public void Heal()
    {
        (_deafFor, _deafUntil, NextCallDelay) = (0, 0, 0);
        Reconnect();
        Thaw();
        Restart();
    }

    private void Note(string fault) => _run.NoteFault(Name, fault);
}
