using Akka.Consensus.Client;

namespace Akka.Consensus.Locks.Session;

/// <summary>The calls that the client's shell has taken and not yet answered. Not thread-safe.</summary>
/// <param name="acquires">The limit that acquires and commands count towards.</param>
/// <param name="queries">The limit that questions and requests of operators count towards.</param>
internal sealed class PendingCalls(CallLimit acquires, CallLimit queries)
{
    private readonly Dictionary<(Type Kind, long Number), Call> _calls = [];
    private readonly HashSet<long> _uncounted = [];

    /// <summary>Records a call.</summary>
    public void Add(Call call) => _calls.Add(KeyOf(call), call);

    /// <summary>A pending call; null if it was answered already.</summary>
    public T? Find<T>(long number)
        where T : Call => _calls.GetValueOrDefault((typeof(T), number)) as T;

    /// <summary>Frees the place of an acquire that stays pending.</summary>
    public void StopCounting(AcquireCall call)
    {
        if (_uncounted.Add(call.Operation))
            acquires.Leave();
    }

    /// <summary>Removes a call that is about to be answered; null if it was answered already.</summary>
    public T? Finish<T>(long number)
        where T : Call
    {
        if (!_calls.Remove((typeof(T), number), out var call))
            return null;
        Leave(call);
        return (T)call;
    }

    /// <summary>Removes a call that caused an exception, and tells its caller.</summary>
    public void Fail(Call failed, Exception reason)
    {
        // It may not have been recorded, or another call may have its number.
        if (ReferenceEquals(_calls.GetValueOrDefault(KeyOf(failed)), failed))
            _calls.Remove(KeyOf(failed));
        Leave(failed);
        failed.Fail(reason);
    }

    /// <summary>Removes all calls.</summary>
    public IReadOnlyList<Call> FinishAll()
    {
        var all = _calls.Values.ToList();
        _calls.Clear();
        all.ForEach(Leave);
        return all;
    }

    private static (Type Kind, long Number) KeyOf(Call call) =>
        (call is QuestionCall ? typeof(QuestionCall) : call.GetType(), call.Number);

    private void Leave(Call call)
    {
        switch (call)
        {
            case AcquireCall when _uncounted.Remove(call.Number):
                break;
            case AcquireCall or ApplyCall:
                acquires.Leave();
                break;
            case QueryCall { Query.IsOrdinary: false }:
                break;
            case ForceReleaseCall or QuestionCall:
                queries.Leave();
                break;
        }
    }
}
