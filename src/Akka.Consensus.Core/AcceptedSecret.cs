namespace Akka.Consensus.Core;

/// <summary>The operator secret as a voter checks it. The default value permits every client.</summary>
internal readonly record struct AcceptedSecret
{
    private readonly (ClientSecret Exact, ClientSecret Bare, ClientSecret Unix, ClientSecret Windows) _forms;

    /// <summary>Accepts exactly this secret.</summary>
    public AcceptedSecret(ClientSecret secret) => _forms = (secret, secret, secret, secret);

    /// <summary>Accepts the <see cref="FormsOf">forms</see> of a text, or every client if the text is empty.</summary>
    public AcceptedSecret(string text)
    {
        if (text.Length > 0 && Array.ConvertAll(FormsOf(text), ClientSecret.Of) is [var exact, var bare, var unix, var windows])
            _forms = (exact, bare, unix, windows);
    }

    /// <summary>A secret as it is, then without a final line break, and with that of Unix and of Windows.</summary>
    /// <remarks>
    /// A secret from a file keeps the line break in a Kubernetes Secret, and loses it in a shell. Senders must not trim it, because
    /// released nodes accept only the exact text. So receivers accept each form.
    /// </remarks>
    public static string[] FormsOf(string text)
    {
        var bare = text.TrimEnd('\r', '\n') is { Length: > 0 } trimmed ? trimmed : text;
        return [text, bare, bare + "\n", bare + "\r\n"];
    }

    /// <summary>Tells a client that was refused what to do, depending on the secret that it has shown.</summary>
    public static string Remedy(ClientSecret shown) => shown.IsNone
        ? "Set AKKA_CONSENSUS_OPERATOR_SECRET or akka.consensus.operator-secret to the voters' secret."
        : "The secret of this process differs from the voters' secret. Correct AKKA_CONSENSUS_OPERATOR_SECRET, or "
            + "akka.consensus.operator-secret, which overrides it.";

    /// <summary>Whether a client that shows this secret is an operator.</summary>
    public bool Permits(ClientSecret shown) => _forms.Exact.IsNone
        || _forms.Exact.Matches(shown) || _forms.Bare.Matches(shown) || _forms.Unix.Matches(shown) || _forms.Windows.Matches(shown);
}
