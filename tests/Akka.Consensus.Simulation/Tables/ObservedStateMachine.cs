using Akka.Consensus.Core;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Tables;

/// <summary>A state machine wrapper that reports each command to an observer before applying it.</summary>
internal sealed class ObservedStateMachine(IStateMachine inner, Action<LogIndex, Command> applying) : IStateMachine
{
    public void Apply(TimeSpan now, LogIndex index, Command command, Effects effects)
    {
        applying(index, command);
        inner.Apply(now, index, command, effects);
    }

    public void FlushAnswers(Effects effects) => inner.FlushAnswers(effects);

    public void Answer(TimeSpan now, LogIndex applied, ClientMessage asked, Effects effects) => inner.Answer(now, applied, asked, effects);

    public IReadOnlyList<IWatched> Watched() => inner.Watched();

    public IReadOnlyList<IWatched> TakeChanges() => inner.TakeChanges();

    public void Write(StateWriter writer) => inner.Write(writer);

    public void Read(LogIndex index, StateReader reader) => inner.Read(index, reader);
}
