using Akka.Consensus.Checkers;

namespace Akka.Consensus.Core.Tests.Checkers;

internal enum CounterRequest
{
    Add,
    Take,
    Set,
    Read,
}

internal readonly record struct CounterOp(CounterRequest Request, long Amount);

/// <summary>A counter with add, take (if the value is large enough), set and read. It covers every kind of state effect.</summary>
internal sealed class CounterModel : IModel<long, CounterOp>
{
    public long Initial => 0;

    public bool TryApply(long state, CounterOp operation, out long next)
    {
        next = operation.Request switch
        {
            CounterRequest.Add => state + operation.Amount,
            CounterRequest.Take => state - operation.Amount,
            CounterRequest.Set => operation.Amount,
            _ => state,
        };
        return operation.Request switch
        {
            CounterRequest.Take => state >= operation.Amount,
            CounterRequest.Read => state == operation.Amount,
            _ => true,
        };
    }

    public StateEffect EffectOf(CounterOp operation) => operation.Request switch
    {
        CounterRequest.Set => StateEffect.Overwrites,
        CounterRequest.Read => StateEffect.None,
        _ => StateEffect.Depends,
    };
}
