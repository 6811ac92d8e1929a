using Akka.Consensus.Migrations;

namespace Akka.Consensus.Tests.Migrations;

/// <summary>Ends an import at one step, with an exception that it does not handle. A step is the start or the end of a call.</summary>
internal sealed class InterruptedStore(IFormerStore store, int step) : IFormerStore
{
    private int _steps;

    public string Name => store.Name;

    public bool IsRetired { get; private set; }

    public FormerContent Claim(bool hadRows) => Call(() => store.Claim(hadRows));

    public List<(string Role, long Last)> ReadRoles() => Call(store.ReadRoles);

    public List<(long Number, byte[] Row)> ReadPage(string role, long from) => Call(() => store.ReadPage(role, from));

    public byte[]? ReadSnapshot(string learner) => Call(() => store.ReadSnapshot(learner));

    public void Retire() => Call(() =>
    {
        store.Retire();
        return IsRetired = true;
    });

    public void Dispose() => store.Dispose();

    private T Call<T>(Func<T> call)
    {
        Step();
        var result = call();
        Step();
        return result;
    }

    private void Step()
    {
        if (++_steps == step)
            throw new OperationCanceledException();
    }
}
